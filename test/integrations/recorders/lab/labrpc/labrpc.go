// Package labrpc simulates an RPC network that drops, delays, and reorders messages. It mimics the
// API of the labrpc package in MIT's 6.5840 labs, but shares no code with it.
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

// Network routes RPCs from client endpoints to servers.
type Network struct {
	mu       sync.Mutex
	reliable bool
	servers  map[interface{}]*Server
}

// ClientEnd is an endpoint through which one server calls another.
type ClientEnd struct {
	network *Network
	server  interface{} // name of the destination server
	enabled bool
	random  *rand.Rand // one generator per endpoint, so the order of calls does not matter
}

// Server is a set of services that are registered under one name.
type Server struct {
	services map[string]*Service
}

// Service is an object whose methods can be called as "Type.Method".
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
		// An RPC handler takes a receiver, arguments, and a reply, and returns nothing.
		method := service.receiver.Type().Method(i)
		if method.Type.NumIn() == 3 && method.Type.In(2).Kind() == reflect.Pointer && method.Type.NumOut() == 0 {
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

// DeleteServer simulates a crash. The server receives no more requests, and replies that are in
// flight are dropped, even if its goroutines keep running.
func (rn *Network) DeleteServer(name interface{}) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	delete(rn.servers, name)
}

func (rn *Network) Reliable(enabled bool) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	rn.reliable = enabled
}

// MakeEnd creates an endpoint for calling the named server. The endpoint starts out disabled.
func (rn *Network) MakeEnd(server interface{}) *ClientEnd {
	return &ClientEnd{network: rn, server: server, random: rand.New(rand.NewSource(rand.Int63()))}
}

func (rn *Network) Enable(end *ClientEnd, enabled bool) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	end.enabled = enabled
}

// transmit sleeps for a random network delay and returns the endpoint's server, or nil if the
// message is lost.
func (e *ClientEnd) transmit() *Server {
	e.network.mu.Lock()
	maxDelay, lost := 2*time.Millisecond, false
	if !e.network.reliable {
		maxDelay, lost = 30*time.Millisecond, e.random.Intn(10) == 0
		if e.random.Intn(10) == 0 {
			maxDelay = time.Second // long enough for many later messages to arrive first
		}
	}
	duration := time.Duration(e.random.Int63n(int64(maxDelay)))
	e.network.mu.Unlock()
	time.Sleep(duration)
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	if lost || !e.enabled {
		return nil
	}
	return e.network.servers[e.server]
}

// Call sends an RPC and waits for the reply. It returns false if the request or the reply is lost.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	request := encoded(args)
	server := e.transmit()
	if server == nil {
		return false
	}
	response := server.dispatch(method, request)
	if e.transmit() != server {
		return false
	}
	decode(response, reply)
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
