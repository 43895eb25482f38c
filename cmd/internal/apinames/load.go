package apinames

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// A program is the type-checked source of a command's packages in this module.
type program struct {
	types.Info
	files    []*ast.File
	packages map[string]*types.Package
	compiled types.Importer // for the packages of other modules
	names    Names

	assigned map[types.Object][]ast.Expr // the values of each variable, parameter and field
}

// Read returns the names in the package in dir, and in the packages of its module that it imports.
func Read(dir string) (Names, error) {
	p, err := load(dir)
	if err != nil {
		return nil, err
	}
	p.inspect(func(_, _ string, n ast.Node) bool { p.noteAssignments(n); return true })
	p.inspect(func(pkg, _ string, n ast.Node) bool { return p.addRoutes(pkg, n) })
	p.inspect(func(pkg, decl string, n ast.Node) bool {
		p.addJSON("json "+pkg+"."+decl, n)
		p.addOp(pkg, n)
		return true
	})
	return p.names, nil
}

// inspect is like ast.Inspect. It also passes the names of the node's package and top-level declaration.
func (p *program) inspect(visit func(pkg, decl string, n ast.Node) bool) {
	for _, file := range p.files {
		ast.Inspect(file, func(n ast.Node) bool {
			var name *ast.Ident
			switch n := n.(type) {
			case *ast.FuncDecl:
				name = n.Name
			case *ast.TypeSpec:
				name = n.Name
			case *ast.ValueSpec:
				name = n.Names[0]
			default:
				return true
			}
			ast.Inspect(n, func(n ast.Node) bool { return visit(file.Name.Name, name.Name, n) })
			return false
		})
	}
}

// Import implements types.Importer.
func (p *program) Import(path string) (*types.Package, error) {
	if pkg := p.packages[path]; pkg != nil {
		return pkg, nil
	}
	return p.compiled.Import(path)
}

type listedPackage struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
	Module                  struct{ Main bool }
}

// listDeps runs 'go list', which prints a package after those that it imports.
func listDeps(dir string) (list []listedPackage, err error) {
	var stderr bytes.Buffer
	cmd := exec.Command("go", "list", "-buildvcs=false", "-deps", "-export", "-json=ImportPath,Dir,Export,GoFiles,Module")
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w\n%s", err, &stderr)
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var pkg listedPackage
		if err := d.Decode(&pkg); err != nil {
			return nil, err
		}
		list = append(list, pkg)
	}
	return list, nil
}

func load(dir string) (*program, error) {
	list, err := listDeps(dir)
	if err != nil {
		return nil, err
	}
	fset, exports := token.NewFileSet(), map[string]string{}
	p := &program{
		Info: types.Info{
			Types:     map[ast.Expr]types.TypeAndValue{},
			Defs:      map[*ast.Ident]types.Object{},
			Uses:      map[*ast.Ident]types.Object{},
			Instances: map[*ast.Ident]types.Instance{},
		},
		packages: map[string]*types.Package{},
		compiled: importer.ForCompiler(fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }),
		names:    Names{},
		assigned: map[types.Object][]ast.Expr{},
	}
	for _, pkg := range list {
		if !pkg.Module.Main {
			exports[pkg.ImportPath] = pkg.Export
			continue
		}
		first := len(p.files)
		for _, name := range pkg.GoFiles {
			file, err := parser.ParseFile(fset, filepath.Join(pkg.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			p.files = append(p.files, file)
		}
		config := types.Config{Importer: p}
		if p.packages[pkg.ImportPath], err = config.Check(pkg.ImportPath, fset, p.files[first:], &p.Info); err != nil {
			return nil, err
		}
	}
	return p, nil
}
