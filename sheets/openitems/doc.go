// Package openitems reads lists of debts and payments as companies keep them. It is the one reader behind
// clearing, payout and netting run.
//
// A [Reader] gives the rows that count. It skips totals and the rows that the user has not selected, and
// says so in its [Reading]. It checks each amount against the rest of the file, and reports [Objections];
// the caller decides what they stop. [Seen] finds rows that repeat each other, and [Rules] are what the
// user says about the files.
//
// Reading is apart from judging: the type view tells what the cells of a row say, and the Reader decides what follows
// from that. The tables in testdata have examples of its rules.
//
// Like package userfile it opens no file.
package openitems
