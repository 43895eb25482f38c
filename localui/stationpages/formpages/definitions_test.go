package formpages_test

import (
	"testing"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
)

func TestRelationsFollowTheNewHead(t *testing.T) {
	id := func(n uint32) population.ID { return population.NewID(12, n) }
	p := func(n uint32, rel population.Code, f population.Facts) *population.Person {
		return &population.Person{ID: id(n), Relation: rel, Facts: f}
	}
	father := p(1, population.RelHead, population.Facts{Spouse: id(2)})
	mother := p(2, population.RelSpouse, population.Facts{Spouse: id(1)})
	son := p(3, population.RelChild, population.Facts{Father: id(1), Mother: id(2), Spouse: id(5)})
	sister := p(4, population.RelChild, population.Facts{})
	wife := p(5, population.RelInLaw, population.Facts{Spouse: id(3)})
	child := p(6, population.RelGrandchild, population.Facts{Father: id(3)})
	guest := p(7, population.RelOther, population.Facts{})
	for _, c := range []struct {
		name      string
		head, who *population.Person
		want      population.Code
	}{
		{"the wife becomes head: her husband", mother, father, population.RelSpouse},
		{"the wife becomes head: a child", mother, sister, population.RelChild},
		{"the wife becomes head: her son by name", mother, son, population.RelChild},
		{"the son becomes head: his father", son, father, population.RelParent},
		{"the son becomes head: his mother", son, mother, population.RelParent},
		{"the son becomes head: his sister", son, sister, population.RelSibling},
		{"the son becomes head: his wife", son, wife, population.RelSpouse},
		{"the son becomes head: his child", son, child, population.RelChild},
		{"a guest becomes head: nothing is known", guest, father, population.RelOther},
		{"nobody", nil, father, population.RelOther},
	} {
		if got := forms.RelationToNewHead(c.head, c.who); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}

// Every form definition has the fields that the renderer and the parser need.
func TestFormDefinitionsAreComplete(t *testing.T) {
	seen := make(map[string]bool)
	for _, f := range forms.All() {
		if seen[f.Slug] || f.Slug == "" || f.Kind == 0 {
			t.Errorf("form %q is doubled or without a kind", f.Slug)
		}
		seen[f.Slug] = true
		if (f.About == forms.AboutNothing) != (f.Subject == "") {
			t.Errorf("form %s: about %q, subject %q", f.Slug, f.About, f.Subject)
		}
		paths := make(map[string]bool)
		for _, fd := range f.Fields {
			if paths[fd.Path] {
				t.Errorf("form %s has %s twice", f.Slug, fd.Path)
			}
			paths[fd.Path] = true
			if (fd.Type == forms.TypeCode) != (fd.List != "") || (fd.Type == forms.TypeWord) != (fd.Words != nil) {
				t.Errorf("form %s, %s: type %s, list %q, words %v", f.Slug, fd.Path, fd.Type, fd.List, fd.Words)
			}
		}
	}
}
