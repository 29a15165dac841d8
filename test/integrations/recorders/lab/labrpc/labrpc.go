// Package labrpc is a network of calls that loses, delays and reorders them. It has the names that students know from
// the labs of distributed systems, and nothing of their code.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"reflect"
	"strings"
	"sync"
	"time"
)

// Network knows which server answers at which end.
type Network struct {
	mu       sync.Mutex
	reliable bool
	servers  map[interface{}]*Server
}

// ClientEnd is where one server calls another.
type ClientEnd struct {
	network *Network
	server  interface{} // the name of the one that is called
	enabled bool
	random  *rand.Rand // its own, so that it does not matter who calls first
}

// Server is what answers under one name.
type Server struct {
	services map[string]*Service
}

// Service is a value whose methods can be called as "Type.Method".
type Service struct {
	name     string
	receiver reflect.Value
	methods  map[string]reflect.Method
}

func MakeNetwork() *Network {
	return &Network{reliable: true, servers: map[interface{}]*Server{}}
}

func MakeServer() *Server {
	return &Server{services: map[string]*Service{}}
}

func MakeService(receiver interface{}) *Service {
	service := &Service{receiver: reflect.ValueOf(receiver), methods: map[string]reflect.Method{}}
	service.name = reflect.Indirect(service.receiver).Type().Name()
	for i := 0; i < service.receiver.NumMethod(); i++ {
		// A request, and a place for the answer.
		if method := service.receiver.Type().Method(i); method.Type.NumIn() == 3 && method.Type.NumOut() == 0 {
			service.methods[method.Name] = method
		}
	}
	return service
}

func (rs *Server) AddService(service *Service) {
	rs.services[service.name] = service
}

func (rn *Network) AddServer(name interface{}, server *Server) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	rn.servers[name] = server
}

// DeleteServer crashes a server: nobody hears of it again, whatever its goroutines still do.
func (rn *Network) DeleteServer(name interface{}) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	delete(rn.servers, name)
}

func (rn *Network) Reliable(yes bool) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	rn.reliable = yes
}

// MakeEnd makes an end at which the named server answers, once it is enabled.
func (rn *Network) MakeEnd(server interface{}) *ClientEnd {
	return &ClientEnd{network: rn, server: server, random: rand.New(rand.NewSource(rand.Int63()))}
}

func (rn *Network) Enable(end *ClientEnd, yes bool) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	end.enabled = yes
}

// The server at an end, after the time that a message takes; nil if the message is lost.
func (e *ClientEnd) travel() *Server {
	e.network.mu.Lock()
	longest, lost := 2*time.Millisecond, false
	if !e.network.reliable {
		longest, lost = 30*time.Millisecond, e.random.Intn(10) == 0
		if e.random.Intn(10) == 0 {
			longest = time.Second // and is overtaken by many others
		}
	}
	duration := time.Duration(e.random.Int63n(int64(longest)))
	e.network.mu.Unlock()
	time.Sleep(duration)
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	if lost || !e.enabled {
		return nil
	}
	return e.network.servers[e.server]
}

// Call asks the server at this end, and waits. It returns false if the request or the answer was lost.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	request := encoded(args)
	server := e.travel()
	if server == nil {
		return false
	}
	answer := server.dispatch(method, request)
	if e.travel() != server {
		return false
	}
	decode(answer, reply)
	return true
}

func (rs *Server) dispatch(name string, request []byte) []byte {
	service, method, _ := strings.Cut(name, ".")
	receiver, handler := rs.services[service].receiver, rs.services[service].methods[method]
	args, reply := reflect.New(handler.Type.In(1).Elem()), reflect.New(handler.Type.In(2).Elem())
	decode(request, args.Interface())
	handler.Func.Call([]reflect.Value{receiver, args, reply})
	return encoded(reply.Interface())
}

func encoded(value interface{}) []byte {
	var text bytes.Buffer
	if err := gob.NewEncoder(&text).Encode(value); err != nil {
		panic(err)
	}
	return text.Bytes()
}

func decode(text []byte, value interface{}) {
	if err := gob.NewDecoder(bytes.NewReader(text)).Decode(value); err != nil {
		panic(err)
	}
}
