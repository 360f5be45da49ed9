package api

import "testing"

func TestEveryFieldHasADescription(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	for name, schema := range s.OpenAPI().Components.Schemas.Map() {
		for field, p := range schema.Properties {
			if p.Description == "" {
				t.Errorf("%s.%s: got no description, want one in descriptions.yaml", name, field)
			}
		}
	}
}
