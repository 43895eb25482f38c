package main

func hubFiguresVerbs() []verb { return nil }
