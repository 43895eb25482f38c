package main

func hubMoversVerbs() []verb { return nil }
