package apinames

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
)

// identOf returns the x of the expressions x, pkg.x, value.x and x[T], or nil.
func identOf(e ast.Expr) *ast.Ident {
	switch e := e.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.IndexExpr:
		return identOf(e.X)
	case *ast.IndexListExpr:
		return identOf(e.X)
	}
	return nil
}

// constant returns the value of a string constant, or "".
func (p *program) constant(e ast.Expr) string {
	if v := p.Types[e].Value; v != nil && v.Kind() == constant.String {
		return constant.StringVal(v)
	}
	return ""
}

// noteAssignments adds the values that n gives to variables, parameters, fields and one-line functions to p.assigned.
func (p *program) noteAssignments(n ast.Node) {
	assign := func(to, value ast.Expr) {
		if v, ok := p.ObjectOf(identOf(to)).(*types.Var); ok {
			p.assigned[v] = append(p.assigned[v], value)
		}
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			assign(n.Lhs[i], value)
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			assign(n.Names[i], value)
		}
	case *ast.FuncDecl:
		if n.Body != nil && len(n.Body.List) == 1 {
			if r, ok := n.Body.List[0].(*ast.ReturnStmt); ok {
				p.assigned[p.Defs[n.Name]] = r.Results
			}
		}
	case *ast.RangeStmt:
		if _, ok := p.TypeOf(n.X).Underlying().(*types.Map); ok {
			assign(n.Key, n.X)
		} else {
			assign(n.Value, n.X)
		}
	case *ast.CompositeLit:
		s, ok := p.TypeOf(n).Underlying().(*types.Struct)
		for i := 0; ok && i < len(n.Elts); i++ {
			if pair, keyed := n.Elts[i].(*ast.KeyValueExpr); keyed {
				assign(pair.Key, pair.Value)
			} else {
				p.assigned[s.Field(i)] = append(p.assigned[s.Field(i)], n.Elts[i])
			}
		}
	case *ast.CallExpr:
		t := p.TypeOf(n.Fun)
		if f, ok := p.Uses[identOf(n.Fun)].(*types.Func); ok {
			t = f.Origin().Type() // an instance of a generic function has its own parameters
		}
		if f, ok := t.(*types.Signature); ok {
			for i := range min(f.Params().Len(), len(n.Args)) {
				param := f.Params().At(i)
				p.assigned[param] = append(p.assigned[param], n.Args[i])
			}
		}
	}
}

// values returns the strings that e may hold, with * for a part that is computed. For a slice
// it returns the elements, and for a map the keys. It does not follow the variables in seen again.
func (p *program) values(e ast.Expr, seen ...types.Object) (list []string) {
	if p.Types[e].Value != nil {
		return []string{p.constant(e)}
	}
	switch e := e.(type) {
	case *ast.BinaryExpr:
		for _, x := range p.values(e.X, seen...) {
			for _, y := range p.values(e.Y, seen...) {
				list = append(list, x+y)
			}
		}
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			list = append(list, p.values(element, seen...)...)
		}
	case *ast.CallExpr:
		return p.values(e.Fun, seen...)
	case *ast.KeyValueExpr:
		return p.values(e.Key, seen...)
	case *ast.Ident, *ast.SelectorExpr:
		if v := p.ObjectOf(identOf(e)); !slices.Contains(seen, v) {
			for _, value := range p.assigned[v] {
				list = append(list, p.values(value, append(seen, v)...)...)
			}
		}
	}
	if list == nil {
		return []string{"*"}
	}
	return list
}
