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
	ID       string // of the title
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
		doc.ID = anchor(doc.Title)
		root.RemoveChild(root, h)
	}
	var outside []*ast.Link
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
			switch to := string(n.Destination); {
			case strings.Contains(to, "://"):
			case strings.HasPrefix(path.Join(dir, to), "../"):
				outside = append(outside, n)
			default:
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
	for _, n := range outside {
		unlink(n, source, dir)
	}
	var b strings.Builder
	err = md.Renderer().Render(&b, source, root)
	doc.Body = template.HTML(b.String()) // goldmark escapes text and omits raw HTML
	return doc, err
}

// unlink replaces a link to a file that is not embedded with its text, and says where the file is in the repository.
func unlink(n *ast.Link, source []byte, dir string) {
	file, _, _ := strings.Cut(path.Join("docs/vi", dir, string(n.Destination)), "#")
	parent, note := n.Parent(), " ("+file+" trong mã nguồn)"
	if t, ok := n.FirstChild().(*ast.Text); ok && n.ChildCount() == 1 && strings.HasSuffix(file, string(t.Value(source))) {
		n.RemoveChildren(n)
		note = file + " trong mã nguồn"
	}
	for n.HasChildren() {
		parent.InsertBefore(parent, n, n.FirstChild())
	}
	parent.ReplaceChild(parent, n, ast.NewString([]byte(note)))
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
