package main

func hubStaffVerbs() []verb { return nil }
