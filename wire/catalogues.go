package wire

import "github.com/phantom-paradox/paradox/intent"

// Catalogues lists the catalogues that a node shows. It is a hint: only the node vouches for a domain.
type Catalogues struct {
	Catalogues []Catalogue `json:"catalogues"`
}

// Catalogue is the current edition of one issuer.
type Catalogue struct {
	Domain  string          `json:"domain,omitempty"`
	Name    string          `json:"name"`
	Picture string          `json:"picture,omitempty"`
	Signed  SignedCatalogue `json:"signed"`
}

// SignedCatalogue is an entry of a domain's list, as docs/spec/catalogues.md defines it.
type SignedCatalogue struct {
	Version   int              `json:"version"`
	Network   intent.Hash      `json:"network"`
	Issuer    intent.Key       `json:"issuer"`
	Domain    string           `json:"domain"`
	Index     string           `json:"index"`
	Created   int64            `json:"created"`
	Signature intent.Signature `json:"signature"`
}

// Cards has one entry for each item of a request, in its order. It is a hint.
type Cards struct {
	HasCatalogues bool       `json:"has_catalogues"`
	Cards         []ItemCard `json:"cards"`
}

// ItemCard is what a node's catalogues say about an item.
type ItemCard struct {
	Item    string `json:"item"`
	Changed int64  `json:"changed,omitempty"`
	Card    *Card  `json:"card,omitempty"`

	TermsChanged      int64  `json:"terms_changed,omitempty"`
	AppearanceChanged int64  `json:"appearance_changed,omitempty"`
	SimilarKey        string `json:"similar_key,omitempty"`
}

// Card describes an item. Its texts are the studio's, and can contain any character.
type Card struct {
	CID         string          `json:"cid"`
	Key         string          `json:"key"`
	Domain      string          `json:"domain,omitempty"`
	Studio      string          `json:"studio"`
	OfMint      bool            `json:"of_mint,omitempty"`
	Name        string          `json:"name"`
	Description string          `json:"description,omitempty"`
	Terms       string          `json:"terms,omitempty"`
	Picture     string          `json:"picture,omitempty"`
	Attributes  []CardAttribute `json:"attributes,omitempty"`
}

// CardAttribute is a property of an item.
type CardAttribute struct {
	Trait string `json:"trait_type"`
	Value string `json:"value"`
}
