global using System.Net;
global using RaftTorture.Raft;
global using RaftTorture.Replica;
