package localui

import (
	"errors"
	"fmt"
	"html/template"
	"maps"
	"regexp"
	"strings"
	"text/template/parse"
)

// templateFiles holds the registered templates. The layout and the files whose names begin with an underscore
// are shared; every other file is a page.
type templateFiles struct {
	shared map[string]*parse.Tree // by template name
	pages  map[string]string      // text by file name, without the extension
}

// indentation matches the spaces at the start of a template's lines, which a browser does not need.
var indentation = regexp.MustCompile(`(?m)^ +`)

// readTemplates reads the registered templates and checks their syntax.
func readTemplates(funcs template.FuncMap) (*templateFiles, error) {
	f, seen := &templateFiles{make(map[string]*parse.Tree), make(map[string]string)}, make(map[string]bool)
	return f, eachFile("templates/*.html", func(name string, data []byte) error {
		if seen[name] {
			return errors.New("duplicate template name")
		}
		seen[name] = true
		data = indentation.ReplaceAll(data, nil)
		if name == "layout.html" || strings.HasPrefix(name, "_") {
			return parseInto(f.shared, name, string(data), funcs)
		}
		f.pages[strings.TrimSuffix(name, ".html")] = string(data)
		return parseInto(make(map[string]*parse.Tree), name, string(data), funcs)
	})
}

// parseInto adds the templates that text defines to trees. As in package template, an empty one replaces nothing.
func parseInto(trees map[string]*parse.Tree, name, text string, funcs template.FuncMap) error {
	set, err := template.New(name).Funcs(funcs).Parse(text)
	if err != nil {
		return err
	}
	for _, t := range set.Templates() {
		if t.Tree != nil && (trees[t.Name()] == nil || !parse.IsEmptyTree(t.Tree.Root)) {
			trees[t.Name()] = t.Tree
		}
	}
	return nil
}

// templateSet returns the template named part of a page, with those that it calls. Escaping modifies the templates, so
// each page needs its own copies. They are most of the objects that the garbage collector scans, and so
// the others are left out.
func templateSet(f *templateFiles, page, part string, funcs template.FuncMap) (*template.Template, error) {
	text, ok := f.pages[page]
	if !ok {
		return nil, fmt.Errorf("no page %q", page)
	}
	trees, set := maps.Clone(f.shared), template.New("").Funcs(funcs)
	err := parseInto(trees, page+".html", text, funcs)
	for names := []string{part}; len(names) > 0 && err == nil; names = names[1:] {
		if tree := trees[names[0]]; tree != nil {
			delete(trees, names[0])
			names = appendCalled(names, tree.Root)
			_, err = set.AddParseTree(names[0], tree.Copy())
		}
	}
	return set, err
}

// appendCalled appends the names of the templates that list calls.
func appendCalled(names []string, list *parse.ListNode) []string {
	if list == nil {
		return names
	}
	for _, n := range list.Nodes {
		switch n := n.(type) {
		case *parse.TemplateNode:
			names = append(names, n.Name)
		case *parse.IfNode:
			names = appendCalled(appendCalled(names, n.List), n.ElseList)
		case *parse.RangeNode:
			names = appendCalled(appendCalled(names, n.List), n.ElseList)
		case *parse.WithNode:
			names = appendCalled(appendCalled(names, n.List), n.ElseList)
		}
	}
	return names
}
