package main

func hubStationsVerbs() []verb { return nil }
