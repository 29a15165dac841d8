// Command compile builds the adapter for a lab solution, without changing any of its files.
//
// Usage, in a writable copy of this module:
//
//	go run ./compile DIRECTORY_OF_RAFT_GO
//
// It writes the executable "solution" to the current directory. On failure, it prints the reason on
// its first line of standard error, followed by any details.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
)

// goPackage has some fields of the output of "go list -json".
type goPackage struct {
	Dir, ImportPath string
	GoFiles         []string
	Module          *struct {
		Path, Dir string
		Main      bool
	}
}

func main() {
	if err := build(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// runGo runs the go command in a directory. An error consists of its standard error.
func runGo(directory, workspace string, args ...string) ([]byte, error) {
	command := exec.Command("go", args...)
	command.Dir, command.Env = directory, append(os.Environ(), "GOWORK="+workspace)
	output, err := command.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, errors.New(string(bytes.TrimSpace(exit.Stderr)))
	}
	return output, err
}

// listPackages returns the packages of the lab that the solution uses, and the solution itself last.
func listPackages(raft string) ([]goPackage, error) {
	output, err := runGo(raft, "off", "list", "-deps", "-json=Dir,ImportPath,GoFiles,Module", ".")
	var packages []goPackage
	for decoder := json.NewDecoder(bytes.NewReader(output)); err == nil && decoder.More(); {
		var next goPackage
		if err = decoder.Decode(&next); next.Module != nil && next.Module.Main {
			packages = append(packages, next)
		}
	}
	return packages, err
}

const mainTemplate = `//go:debug randseednop=0
package main

import (
	"raftconformance/lab/adapter"
	"raftconformance/lab/cluster"

	persister %q
	raft %q
)

func main() {
	adapter.Main(cluster.Solution{Module: %q, Make: raft.%s, MakePersister: persister.MakePersister})
}
`

func build(raft string) error {
	packages, err := listPackages(raft)
	if err != nil {
		return fmt.Errorf("the solution does not compile\n%w", err)
	}
	here, err := os.Getwd()
	if err != nil {
		return err
	}
	files, err := generate(packages, here)
	for name, text := range files {
		err = errors.Join(err, os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, text, 0o666))
	}
	if err == nil {
		// Without -trimpath, Go's build cache would be of no use in the next temporary directory.
		_, err = runGo(here, filepath.Join(here, "lab.work"),
			"build", "-trimpath", "-buildvcs=false", "-overlay=overlay.json", "-o", "solution", "./main")
	}
	if err == nil {
		return nil
	}
	// The messages for the original files have their paths and columns.
	if _, own := runGo(raft, "off", "build", "-trimpath", "-o", os.DevNull, "."); own != nil {
		return fmt.Errorf("the solution does not compile\n%w", own)
	}
	return fmt.Errorf("the solution differs too much from the lab's skeleton\n%w", err)
}

// generate returns the files that the build needs, by their paths relative to the directory here.
func generate(packages []goPackage, here string) (map[string][]byte, error) {
	solution := packages[len(packages)-1]
	files, replaced := map[string][]byte{}, map[string]string{}
	var persister, constructor string
	hasNetwork := false
	for _, p := range packages {
		// Encoding takes a lock for every field, and never blocks while it holds one.
		if path.Base(p.ImportPath) == "labgob" {
			continue
		}
		for _, name := range p.GoFiles {
			original := filepath.Join(p.Dir, name)
			f, err := addHooks(original)
			if err != nil {
				return nil, err
			}
			copied := filepath.Join("overlay", strconv.Itoa(len(files)))
			files[copied], replaced[original] = f.text, filepath.Join(here, copied)
			hasNetwork = hasNetwork || f.hasCall
			if f.hasMakePersister {
				persister = p.ImportPath
			}
			if p.Dir == solution.Dir && f.constructor != "" && constructor != "Make" {
				constructor = f.constructor
			}
		}
	}
	if !hasNetwork || persister == "" || constructor == "" {
		return nil, errors.New("expected the lab's ClientEnd.Call, MakePersister and Make(peers, me, persister, applyCh)")
	}
	files["main/main.go"] = fmt.Appendf(nil, mainTemplate, persister, solution.ImportPath, solution.Module.Path, constructor)
	version := regexp.MustCompile(`\d+(\.\d+)+`).FindString(runtime.Version())
	// In a workspace, the solution keeps its language version, and can import this module.
	files["lab.work"] = fmt.Appendf(nil, "go %s\n\nuse .\nuse %q\n", version, solution.Module.Dir)
	var err error
	files["overlay.json"], err = json.Marshal(map[string]any{"Replace": replaced})
	return files, err
}
