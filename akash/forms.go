package akash

import (
	"regexp"
	"strconv"

	"go.yaml.in/yaml/v4"
)

// Akash's schema allows several forms of some values (chain-sdk: go/sdl/sdl-input.schema.yaml). The types
// here read all of them, and write one. They take a decoding function, since only that form of
// UnmarshalYAML keeps refusing unknown fields.

type computeForm struct {
	Resources resourcesForm `yaml:"resources"`
}

type resourcesForm struct {
	CPU     cpuForm        `yaml:"cpu"`
	GPU     map[string]any `yaml:"gpu,omitempty"`
	Memory  memoryForm     `yaml:"memory"`
	Storage storageForm    `yaml:"storage"`
}

type cpuForm struct {
	Units      numberForm     `yaml:"units"`
	Attributes map[string]any `yaml:"attributes,omitempty"`
}

type memoryForm struct {
	Size string `yaml:"size"`
}

type volumeForm struct {
	Name       string         `yaml:"name,omitempty"`
	Size       string         `yaml:"size"`
	Attributes attributesForm `yaml:"attributes,omitempty"`
}

type attributesForm struct {
	Persistent boolForm `yaml:"persistent"`
	Class      string   `yaml:"class,omitempty"`
}

type priceForm struct {
	Denom  string     `yaml:"denom"`
	Amount numberForm `yaml:"amount"`
}

// UnmarshalYAML reads a profile in any form that Akash accepts.
func (c *Compute) UnmarshalYAML(decode func(any) error) error {
	var form computeForm
	if err := decode(&form); err != nil {
		return err
	}

	r := form.Resources
	*c = Compute{CPUAttributes: r.CPU.Attributes, GPU: r.GPU}
	c.Resources.CPU.Units = float64(r.CPU.Units)
	c.Resources.Memory.Size = r.Memory.Size
	for _, v := range r.Storage {
		volume := Volume{Name: v.Name, Size: v.Size}
		volume.Attributes.Persistent = bool(v.Attributes.Persistent)
		volume.Attributes.Class = v.Attributes.Class
		c.Resources.Storage = append(c.Resources.Storage, volume)
	}

	return nil
}

// MarshalYAML returns the profile as Akash's schema has it.
func (c Compute) MarshalYAML() (any, error) {
	r := resourcesForm{
		CPU: cpuForm{numberForm(c.Resources.CPU.Units), c.CPUAttributes}, GPU: c.GPU,
		Memory: memoryForm{c.Resources.Memory.Size},
	}
	for _, v := range c.Resources.Storage {
		attributes := attributesForm{boolForm(v.Attributes.Persistent), v.Attributes.Class}
		r.Storage = append(r.Storage, volumeForm{v.Name, v.Size, attributes})
	}

	return computeForm{r}, nil
}

// UnmarshalYAML reads a price whose amount may be in quotes.
func (p *Price) UnmarshalYAML(decode func(any) error) error {
	var form priceForm
	err := decode(&form)
	*p = Price{Denom: form.Denom, Amount: float64(form.Amount)}

	return err
}

// A storageForm is one volume, or a list.
type storageForm []volumeForm

func (s *storageForm) UnmarshalYAML(decode func(any) error) error {
	if decode(new([]any)) == nil {
		return decode((*[]volumeForm)(s))
	}

	*s = make(storageForm, 1)
	return decode(&(*s)[0])
}

// A numberForm is a number, also in quotes, or thousandths such as 500m.
type numberForm float64

var numberText = regexp.MustCompile(`^(\d+(?:\.\d+)?)(m?)$`)

func (f *numberForm) UnmarshalYAML(n *yaml.Node) error {
	m := numberText.FindStringSubmatch(n.Value)
	if m == nil {
		return n.Decode((*float64)(f))
	}

	value, err := strconv.ParseFloat(m[1], 64)
	if m[2] != "" {
		value /= 1000
	}
	*f = numberForm(value)

	return err
}

// A boolForm is true or false, also in quotes.
type boolForm bool

func (b *boolForm) UnmarshalYAML(n *yaml.Node) error {
	if n.Value != "true" && n.Value != "false" {
		return n.Decode((*bool)(b))
	}

	*b = n.Value == "true"
	return nil
}
