package apinames

import (
	"cmp"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// addJSON adds the JSON names in n: the fields of a struct with json tags, the constant keys of
// a map[string]any, and the members of a value that a command prints.
func (p *program) addJSON(owner string, n ast.Node) {
	switch n := n.(type) {
	case *ast.StructType:
		s, ok := p.TypeOf(n).(*types.Struct)
		if ok && hasTags(s) {
			p.addValue(owner, "", s)
		}
		for i := 0; ok && i < s.NumFields(); i++ {
			if name := reflect.StructTag(s.Tag(i)).Get("query"); name != "" { // a parameter of the agencies' API
				p.names.Add(owner, "?"+name)
			}
		}
	case *ast.CompositeLit:
		if isObject(p.TypeOf(n)) {
			p.addKeys(owner, n)
		}
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			if e, ok := left.(*ast.IndexExpr); ok && len(n.Lhs) == len(n.Rhs) && isObject(p.TypeOf(e.X)) {
				p.addKey(owner, e.Index, n.Rhs[i])
			}
		}
	case *ast.CallExpr:
		if e := p.printed(n); e != nil {
			p.addValue(owner, "", p.TypeOf(e))
			if literal, ok := e.(*ast.CompositeLit); ok {
				p.addKeys(owner, literal)
			}
		}
	}
}

// printed returns the argument that call prints as JSON, or nil.
func (p *program) printed(call *ast.CallExpr) ast.Expr {
	switch f, ok := p.Uses[identOf(call.Fun)].(*types.Func); {
	case ok && f.Name() == "WriteJSON" && f.Pkg().Name() == "cliout":
		return call.Args[1]
	case ok && f.Name() == "Print" && f.Pkg().Name() == "op":
		return call.Args[0]
	}
	return nil
}

func (p *program) addKeys(owner string, literal *ast.CompositeLit) {
	for _, e := range literal.Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			p.addKey(owner, pair.Key, pair.Value)
		}
	}
}

func (p *program) addKey(owner string, key, value ast.Expr) {
	if name := p.constant(key); name != "" {
		p.names.Add(owner, "."+name+" "+p.addValue(owner, "."+name, p.TypeOf(value)))
	}
}

// addValue adds the members of a value of type t at path, and returns the value's JSON type.
// outer holds the structs that contain the value.
func (p *program) addValue(owner, path string, t types.Type, outer ...*types.Struct) string {
	switch {
	case hasMethod(t, "MarshalText"):
		return "string"
	case hasMethod(t, "MarshalJSON"):
		return "any"
	case isNamed(t, "json", "Number"):
		return "number"
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		switch {
		case u.Info()&types.IsBoolean != 0:
			return "bool"
		case u.Info()&types.IsString != 0:
			return "string"
		case u.Info()&types.IsInteger != 0:
			return "integer"
		case u.Info()&types.IsFloat != 0:
			return "number"
		}
	case *types.Pointer:
		return p.addValue(owner, path, u.Elem(), outer...)
	case *types.Slice:
		if types.Identical(u.Elem().Underlying(), types.Typ[types.Byte]) && !hasMethod(u.Elem(), "MarshalText") {
			return "base64"
		}
		return "[]" + p.addValue(owner, path+"[]", u.Elem(), outer...)
	case *types.Array:
		return "[]" + p.addValue(owner, path+"[]", u.Elem(), outer...)
	case *types.Map:
		return "{}" + p.addValue(owner, path+"{}", u.Elem(), outer...)
	case *types.Struct:
		// A nested type with tags is an owner itself.
		_, named := types.Unalias(t).(*types.Named)
		if outer == nil || !named || !hasTags(u) {
			p.addFields(owner, path, u, outer)
		}
		return "object"
	}
	return "any"
}

func (p *program) addFields(owner, path string, s *types.Struct, outer []*types.Struct) {
	if slices.Contains(outer, s) {
		return
	}
	outer = append(outer, s)
	for i := range s.NumFields() {
		field := s.Field(i)
		name, options, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ",")
		t := field.Type()
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem()
		}
		if embedded, ok := t.Underlying().(*types.Struct); ok && field.Embedded() && name == "" {
			p.addFields(owner, path, embedded, outer)
			continue
		}
		if name == "-" || !field.Exported() {
			continue
		}
		member := path + "." + cmp.Or(name, field.Name())
		kind := p.addValue(owner, member, t, outer...)
		if strings.Contains(options, "string") {
			kind = "string"
		}
		if strings.Contains(options, "omit") {
			kind += optional
		}
		p.names.Add(owner, member+" "+kind)
	}
}

func hasTags(s *types.Struct) bool {
	for i := range s.NumFields() {
		if reflect.StructTag(s.Tag(i)).Get("json") != "" {
			return true
		}
	}
	return false
}

func hasMethod(t types.Type, name string) bool {
	method, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
	return method != nil
}

// isObject reports whether t is a map of values of any type.
func isObject(t types.Type) bool {
	m, ok := t.Underlying().(*types.Map)
	return ok && types.Identical(m.Elem(), types.Universe.Lookup("any").Type())
}
