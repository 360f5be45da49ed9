package listings

import "testing"

func TestASearchIgnoresHowAPhoneTypes(t *testing.T) {
	for sought, name := range map[string]string{
		"Victor’s": "Victor's Cup", "victor's": "Victor’s Cup", "victors": "Victor's Cup", "Victor´s": "Victor's Cup",
		"“gold”": `The "Gold" Cup`, "cup–7": "cup-7",
	} {
		if !newPhrase(sought).isIn(fold(name), "") {
			t.Errorf("%q: got no match, want %q", sought, name)
		}
	}
}
