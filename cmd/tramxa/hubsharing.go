package main

func hubSharingVerbs() []verb { return nil }
