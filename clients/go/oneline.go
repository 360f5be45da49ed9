package client

import "strings"

// oneLine returns a node's text without line feeds. Errors repeat such texts, and a line of its own could pass for a
// command that the program recommends.
func oneLine[T ~string](text T) T { return T(strings.ReplaceAll(string(text), "\n", " ")) }

// flattenResult applies oneLine to the texts of a result.
func flattenResult(r *Result) {
	r.Code = oneLine(r.Code)
	r.Field = oneLine(r.Field)
	r.Detail = oneLine(r.Detail)
	r.Remedy = oneLine(r.Remedy)

	flattenReasons(r.Pending)
}

// flattenReasons applies oneLine to the texts of those reasons that are not nil.
func flattenReasons(reasons ...*Reason) {
	for _, why := range reasons {
		if why != nil {
			why.Code = oneLine(why.Code)
			why.Detail = oneLine(why.Detail)
		}
	}
}
