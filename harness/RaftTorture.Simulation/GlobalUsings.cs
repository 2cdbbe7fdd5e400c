global using System.Collections.Immutable;
global using RaftTorture.Raft;
global using RaftTorture.Replica;
