"""The adapter for raftos.

It uses the library's role classes and file storage, but not its UDP sockets. Timers never fire
on their own.
"""

import asyncio
from importlib.metadata import version
from tempfile import TemporaryDirectory

import raftos
from raftos.serializers import JSONSerializer
from raftos.server import Node
from raftos.state import Candidate, Leader, State

from adapter_loop import serve

NEVER = 1e6
TYPES = {
    "request_vote": "RequestVoteRequest",
    "request_vote_response": "RequestVoteResponse",
    "append_entries": "AppendEntriesRequest",
    "append_entries_response": "AppendEntriesResponse",
}

# raftos expects this exception in asyncio.futures, where it was defined through Python 3.7.
asyncio.futures.InvalidStateError = asyncio.InvalidStateError

loop = asyncio.new_event_loop()
asyncio.set_event_loop(loop)


def name_of(address):
    return address and address.removesuffix(":0")


def entries_of(raw_entries):
    return [{"term": entry["term"], **entry["command"]} for entry in raw_entries]


def fields_of(data):
    match data["type"]:
        case "request_vote":
            return {"lastLogIndex": data["last_log_index"], "lastLogTerm": data["last_log_term"]}
        case "request_vote_response":
            return {"voteGranted": data.get("vote_granted", False)}
        case "append_entries_response":
            return {"success": data["success"], "matchIndex": data.get("last_log_index", 0)}
    return {
        "prevLogIndex": data["prev_log_index"],
        "prevLogTerm": data["prev_log_term"],
        "entries": entries_of(data["entries"]),
        "leaderCommit": data["commit_index"],
    }


class Server(Node):
    """A raftos node without a socket. It starts from the state in its files."""

    def __init__(self, name, names):
        self.host, self.port, self.loop = name, 0, loop
        self.cluster = [(other, 0) for other in names if other != name]
        self.requests = asyncio.Queue()
        self.state = State(self)
        self.state.start()

    def sent(self):
        # A command's task spawns another task per message, so run the event loop several times.
        for _ in range(3):
            loop.run_until_complete(asyncio.sleep(0))
        while not self.requests.empty():
            request = self.requests.get_nowait()
            data, (dest, _) = request["data"], request["destination"]
            yield {"type": TYPES[data["type"]], "dest": dest, "term": data["term"], **fields_of(data), "note": data}

    def variables(self):
        storage, log, role = self.state.storage, self.state.log, self.state.state
        state = {
            "currentTerm": storage.term,
            "votedFor": name_of(storage.voted_for),
            "role": type(role).__name__,
            "log": entries_of(log.cache),
            "commitIndex": log.commit_index,
        }
        if isinstance(role, Leader):
            state["nextIndex"] = {name_of(j): index for j, index in log.next_index.items()}
            state["matchIndex"] = {name_of(j): index for j, index in log.match_index.items()}
        return state

    def receive(self, message):
        try:
            self.request_handler({**message["note"], "sender": (message["source"], 0)})
        except (KeyError, IndexError) as error:
            # These errors come from raftos itself. In production, asyncio would log the error and
            # continue with the next datagram.
            loop.call_exception_handler({"message": repr(error)})


class Cluster:
    def __init__(self, names):
        self.names, self.directory = names, TemporaryDirectory()
        raftos.configure({"log_path": self.directory.name, "serializer": JSONSerializer, "heartbeat_interval": NEVER})
        self.servers = {name: Server(name, names) for name in names}

    def handle_event(self, event):
        server = self.servers[event["server"]]
        before, role = server.variables(), server.state.state
        match event["action"]:
            case "Timeout":
                # In raftos, a candidate that times out only becomes a follower. Fire the follower's
                # timer too, to start the next election.
                if isinstance(role, Candidate):
                    role.election_timer.callback()
                server.state.state.election_timer.callback()
            case "AppendEntries":
                role.heartbeat()
            case "ClientRequest":
                loop.create_task(role.execute_command({"value": event["args"]["v"]}))
            case "Restart":
                server = self.servers[server.host] = Server(server.host, self.names)
            case _:
                server.receive(event["message"])
        sent, state = list(server.sent()), server.variables()
        if event.get("message", {}).get("type", "").endswith("Request") and not sent and state == before:
            return {"lost": "the server ignored the message"}
        return {"state": state, "sent": sent}


serve(Cluster, {"name": "raftos", "version": version("raftos")}, [])
