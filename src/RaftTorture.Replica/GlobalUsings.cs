global using System.Buffers.Binary;
global using System.Collections.Immutable;
global using RaftTorture.Raft;
