// Package platform hides how Windows, macOS and Linux differ in files, errors and the commands that a remedy names.
package platform
