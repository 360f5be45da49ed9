// Command program does nothing. The tests pack it into images and archives.
package main

func main() {}
