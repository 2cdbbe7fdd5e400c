global using RaftTorture.Raft;
global using RaftTorture.Replica;
