package cluster

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strings"
	"time"
)

// Call is one RPC. As in labrpc, its request and its reply can be lost or delayed, but not repeated.
type Call struct {
	ID       int
	From, To int
	// Method is the name of the handler, such as "AppendEntries".
	Method string
	// Args and Reply are copies of the structs, as they arrive. Reply is invalid until the handler returns.
	Args, Reply reflect.Value

	caller       *process
	encodedArgs  []byte
	encodedReply []byte
	// result receives the outcome that the caller's Call returns.
	result chan bool
	isOver bool
}

// Message is the request or the reply of a call.
type Message struct {
	*Call
	IsReply bool
}

// Dest returns the ID of the message's recipient.
func (m Message) Dest() int {
	if m.IsReply {
		return m.From
	}
	return m.To
}

func (p *process) encode(value any) []byte {
	var out bytes.Buffer
	if err := gob.NewEncoder(&out).Encode(value); err != nil {
		p.server.cluster.host.abort("rpc-not-encoded", "labrpc cannot send a %T: %v", value, err)
	}
	return out.Bytes()
}

func (p *process) decode(data []byte, into reflect.Value) reflect.Value {
	if err := gob.NewDecoder(bytes.NewReader(data)).DecodeValue(into); err != nil {
		p.server.cluster.host.abort("rpc-not-decoded", "labrpc cannot fill in a %v: %v", into.Type(), err)
	}
	return into
}

// newStruct returns a pointer to a new struct, given its type or the type of a pointer to it.
func newStruct(t reflect.Type) reflect.Value {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return reflect.New(t)
}

func (p *process) send(m Message) {
	if step := &p.server.step; step.mayOutput() {
		step.Sent = append(step.Sent, m)
		p.activate()
	}
}

// CallPeer replaces the Call method of labrpc. It blocks until the reply arrives or the call fails.
func CallPeer(end any, serviceMethod string, args, reply any) bool {
	p := running.Load()
	c := p.server.cluster
	call := &Call{
		From:        p.server.ID,
		To:          p.peers[end],
		Method:      serviceMethod[strings.LastIndex(serviceMethod, ".")+1:],
		caller:      p,
		encodedArgs: p.encode(args),
		result:      make(chan bool, 1),
	}
	call.Args = p.decode(call.encodedArgs, newStruct(reflect.TypeOf(args)))
	if call.To == call.From {
		p.handle(call)
	} else {
		call.ID, c.Calls = len(c.Calls), append(c.Calls, call)
		p.send(Message{Call: call})
		if !<-call.result {
			return false
		}
	}
	p.decode(call.encodedReply, reflect.ValueOf(reply))
	return true
}

// handle runs a call's handler, and stores the reply.
func (p *process) handle(call *Call) {
	handler := p.raft.MethodByName(call.Method)
	if !handler.IsValid() || handler.Type().NumIn() != 2 {
		p.server.cluster.host.abort("unknown-rpc", "%v has no handler named %s", p.raft.Type(), call.Method)
	}
	args, reply := p.decode(call.encodedArgs, newStruct(handler.Type().In(0))), newStruct(handler.Type().In(1))
	if handler.Type().In(0).Kind() != reflect.Pointer {
		args = args.Elem()
	}
	handler.Call([]reflect.Value{args, reply})
	call.encodedReply = p.encode(reply.Interface())
	call.Reply = p.decode(call.encodedReply, newStruct(reply.Type()))
}

func (call *Call) end(isAnswered bool) {
	call.isOver = true
	call.result <- isAnswered
}

// WhyLost returns the reason why labrpc could not deliver a message now, or "" if it could.
func (c *Cluster) WhyLost(m Message) string {
	switch {
	case m.isOver:
		return "its call has already returned"
	case m.IsReply && m.caller != c.Servers[m.From].process:
		return "its caller has crashed"
	case !m.IsReply && m.Reply.IsValid():
		return "labrpc never repeats a request"
	}
	return ""
}

// Receive delivers a message. A reply must not be lost.
func Receive(m Message) Input {
	if m.IsReply {
		return Input{name: "the reply", give: func(*process) { m.end(true) }}
	}
	return Input{name: m.Method, give: func(p *process) {
		p.handle(m.Call)
		p.send(Message{m.Call, true})
	}}
}

// ReceiveSnapshot delivers a request with a snapshot that ends at a command's index.
//
// Until 2022, a follower replies first, and installs the snapshot when the service calls
// CondInstallSnapshot. A goroutine that polls passes the snapshot on a little later, and the step
// includes that, or the reply would acknowledge entries that the follower lacks.
func ReceiveSnapshot(m Message, index int64) Input {
	input := Receive(m)
	input.wait = func(p *process) {
		p.passTime(100*time.Millisecond, func() bool { return p.server.Service.Applied >= index })
	}
	return input
}

// FailCalls makes the server's pending calls to a peer return false.
func FailCalls(peer int) Input {
	return Input{name: "Make", give: func(p *process) {
		for _, call := range p.server.cluster.Calls {
			if call.caller == p && call.To == peer && !call.isOver {
				call.end(false)
			}
		}
	}}
}
