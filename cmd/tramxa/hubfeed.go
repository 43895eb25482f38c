package main

func hubFeedVerbs() []verb { return nil }
