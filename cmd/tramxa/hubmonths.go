package main

func hubMonthsVerbs() []verb { return nil }
