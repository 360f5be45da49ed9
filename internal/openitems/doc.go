// Package openitems reads lists of debts and payments as companies keep them. It is the one reader behind
// clearing, payout and netting run.
//
// A [Reader] gives the rows that count. It skips totals and the rows that the user has not selected, and
// says so in its [Reading]. A row gets a doubt where a column that is not read shows that its amount is
// not what is owed. Only a known title with a known value is such evidence, and free text never is.
// [Seen] finds rows that repeat each other, and [Rules] are what the user says about the files.
//
// Like package userfile it opens no file.
package openitems
