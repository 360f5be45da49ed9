package main

import "testing"

func TestFindings(t *testing.T) {
	for statement, want := range map[string]int{
		"a, b = 1, 2":  1,
		"a, b := 1, 2": 1,
		"if r.ID, r.State = &id, Pending; settled {}": 1,
		"for { a, b = 1, 2 }":                         1,
		"_ = a && b || c":                             1,
		"_ = a || b || c && d":                        1,
		"a, b = f()":                                  0,
		"a[i], a[j] = a[j], a[i]":                     0,
		"for i, j := 0, 9; i < j; i, j = i+1, j-1 {}": 0,
		"_ = (a && b) || c":                           0,
		"_ = a && (b || c)":                           0,
	} {
		got, err := check("new.go", "package p\nfunc f() {\n"+statement+"\n}")
		if err != nil || len(got) != want {
			t.Errorf("%s: got %q, %v; want %d findings", statement, got, err, want)
		}
	}
}
