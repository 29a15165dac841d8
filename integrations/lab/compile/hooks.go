package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"
)

// hookedFile is a source file with hooks. Every line keeps its number, so that reports can cite it.
type hookedFile struct {
	text []byte
	// hasCall and hasMakePersister are true if the file declares that function.
	hasCall, hasMakePersister bool
	// constructor is the name of a function with the parameters of the lab's Make, if there is one.
	constructor string
}

// addHooks reads a file, and redirects its locks, its RPCs and its writes to the persister.
func addHooks(path string) (hookedFile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return hookedFile{}, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
	if err != nil {
		return hookedFile{}, err
	}
	var result hookedFile
	insertions := map[token.Pos]string{}
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || function.Body == nil {
			continue
		}
		switch name := nameOf(function); {
		case name == "*ClientEnd.Call":
			result.hasCall = true
			args := append(namesOf(function.Recv), namesOf(function.Type.Params)...)
			// A solution may have added a parameter after the method, the arguments and the reply.
			insertions[function.Body.Lbrace+1] = fmt.Sprintf("return fuzzcluster.CallPeer(%s);", strings.Join(args[:min(4, len(args))], ", "))
		case strings.HasPrefix(name, "*Persister.Save"):
			insertions[function.Body.Lbrace+1] = "defer fuzzcluster.AfterSave();"
		case file.Name.Name == "tester" && strings.HasPrefix(name, "Annotate") && function.Type.Results == nil:
			// A solution may annotate the timeline of a test, which would need the test's process.
			insertions[function.Body.Lbrace+1] = "return;"
		case name == "MakePersister":
			result.hasMakePersister = true
		case isConstructor(function) && result.constructor != "Make":
			result.constructor = name
		}
	}
	if strings.Contains(fmt.Sprint(insertions), "fuzzcluster") {
		insertions[file.Name.End()] = `; import fuzzcluster "raftconformance/lab/cluster"`
	}
	for _, spec := range file.Imports {
		if spec.Path.Value == `"sync"` {
			insertions[spec.Path.Pos()+1] = "raftconformance/lab/"
		}
	}
	for _, at := range slices.Backward(slices.Sorted(maps.Keys(insertions))) {
		text = slices.Insert(text, int(at-file.FileStart), []byte(insertions[at])...)
	}
	result.text = text
	return result, nil
}

// nameOf returns the name of a function, or a name such as "*Raft.Start" for a method.
func nameOf(function *ast.FuncDecl) string {
	if function.Recv == nil {
		return function.Name.Name
	}
	return types.ExprString(function.Recv.List[0].Type) + "." + function.Name.Name
}

func namesOf(parameters *ast.FieldList) (names []string) {
	for _, field := range parameters.List {
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

// isConstructor reports whether a function has the parameters of the lab's Make. A solution that gives
// Make others has such a function for the lab's tests to call.
func isConstructor(function *ast.FuncDecl) bool {
	parameters := function.Type.Params.List
	if function.Recv != nil || !function.Name.IsExported() || len(parameters) != 4 {
		return false
	}
	_, endsWithChannel := parameters[3].Type.(*ast.ChanType)
	first := types.ExprString(parameters[0].Type)
	return endsWithChannel && strings.HasPrefix(first, "[]*") && strings.HasSuffix(first, ".ClientEnd")
}
