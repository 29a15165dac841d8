//! Turns openraft's calls into messages that the scheduler can delay, drop or duplicate.

use std::future::pending;
use std::sync::mpsc::Sender;

use openraft::error::{Infallible, InstallSnapshotError, RPCError, RaftError, RemoteError};
use openraft::network::RPCOption;
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, VoteRequest, VoteResponse};
use openraft::raft::{InstallSnapshotRequest, InstallSnapshotResponse};
use openraft::{EmptyNode, RaftNetwork, RaftNetworkFactory};
use tokio::sync::oneshot;

use crate::{Id, Types};

#[derive(Clone)]
pub enum Request {
    Vote(VoteRequest<Id>),
    Append(AppendEntriesRequest<Types>),
    Chunk(InstallSnapshotRequest<Types>),
}

pub enum Response {
    Vote(VoteResponse<Id>),
    Append(AppendEntriesResponse<Id>),
    Chunk(Result<InstallSnapshotResponse<Id>, RaftError<Id, InstallSnapshotError>>),
}

/// A request, or the response to it.
pub struct Message {
    pub source: Id,
    pub dest: Id,
    pub request: Request,
    pub response: Option<Response>,
    /// The call that awaits the response. A duplicate has none.
    pub caller: Option<oneshot::Sender<Response>>,
}

impl Message {
    pub fn reply(self, response: Response) -> Message {
        Message {
            source: self.dest,
            dest: self.source,
            response: Some(response),
            ..self
        }
    }

    /// Returns a copy of a request. A call gets at most one response.
    pub fn duplicate(&self) -> Option<Message> {
        let request = self.response.is_none().then(|| self.request.clone())?;
        Some(Message {
            request,
            response: None,
            caller: None,
            ..*self
        })
    }
}

pub struct Network {
    pub source: Id,
    pub outbox: Sender<Message>,
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Link;

    async fn new_client(&mut self, dest: Id, _: &EmptyNode) -> Link {
        Link {
            source: self.source,
            dest,
            outbox: self.outbox.clone(),
        }
    }
}

pub struct Link {
    source: Id,
    dest: Id,
    outbox: Sender<Message>,
}

impl Link {
    /// Sends a request and returns its response. Never returns if either one is lost.
    async fn call(&self, request: Request) -> Response {
        let (caller, response) = oneshot::channel();
        let Link { source, dest, .. } = *self;
        let message = Message {
            source,
            dest,
            request,
            response: None,
            caller: Some(caller),
        };
        self.outbox
            .send(message)
            .expect("the server outlives its tasks");
        match response.await {
            Ok(response) => response,
            Err(_) => pending().await,
        }
    }
}

type CallResult<T, E = Infallible> = Result<T, RPCError<Id, EmptyNode, RaftError<Id, E>>>;

impl RaftNetwork<Types> for Link {
    async fn vote(
        &mut self,
        request: VoteRequest<Id>,
        _: RPCOption,
    ) -> CallResult<VoteResponse<Id>> {
        let Response::Vote(response) = self.call(Request::Vote(request)).await else {
            unreachable!()
        };
        Ok(response)
    }

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> CallResult<AppendEntriesResponse<Id>> {
        let Response::Append(response) = self.call(Request::Append(request)).await else {
            unreachable!()
        };
        Ok(response)
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> CallResult<InstallSnapshotResponse<Id>, InstallSnapshotError> {
        let Response::Chunk(response) = self.call(Request::Chunk(request)).await else {
            unreachable!()
        };
        response.map_err(|error| RPCError::RemoteError(RemoteError::new(self.dest, error)))
    }
}
