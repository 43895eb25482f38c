package guide

import (
	"bytes"
	"fmt"
	"html/template"
	"image/png"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"

	"tramxa/docs"
)

// A document is a rendered Markdown file.
type document struct {
	Title    string
	Sections []link // the second-level headings
	Body     template.HTML
}

// render converts a Markdown file in the directory dir of docs.Guide to HTML.
// The title is left out of the body, so that the table of contents can follow it.
func render(source []byte, dir string) (document, error) {
	var doc document
	md := goldmark.New(goldmark.WithExtensions(extension.Table))
	root := md.Parser().Parse(text.NewReader(source))
	if h, ok := root.FirstChild().(*ast.Heading); ok {
		doc.Title = string(h.Lines().Value(source))
		root.RemoveChild(root, h)
	}
	err := ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.Heading:
			title := string(n.Lines().Value(source))
			n.SetAttributeString("id", anchor(title))
			if n.Level == 2 {
				doc.Sections = append(doc.Sections, link{"#" + anchor(title), title})
			}
		case *ast.Link:
			if !bytes.Contains(n.Destination, []byte("://")) {
				n.Destination = bytes.Replace(n.Destination, []byte(".md"), nil, 1)
			}
		case *ast.Image:
			return ast.WalkContinue, setSize(n, dir)
		}
		return ast.WalkContinue, nil
	})
	if err != nil {
		return doc, err
	}
	var b strings.Builder
	err = md.Renderer().Render(&b, source, root)
	doc.Body = template.HTML(b.String()) // goldmark escapes text and omits raw HTML
	return doc, err
}

// setSize sets an image's width and height, so that loading it does not move the section that a link scrolled to.
func setSize(n *ast.Image, dir string) error {
	b, err := fs.ReadFile(docs.Guide, path.Join(dir, string(n.Destination)))
	if err != nil {
		return err
	}
	size, err := png.DecodeConfig(bytes.NewReader(b))
	if err != nil {
		return fmt.Errorf("%s: %w", n.Destination, err)
	}
	n.SetAttributeString("width", strconv.Itoa(size.Width))
	n.SetAttributeString("height", strconv.Itoa(size.Height))
	return nil
}

// anchor returns the id of a heading. It follows GitHub's rule, so the same links work in the repository.
func anchor(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ' || r == '-':
			return '-'
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}
