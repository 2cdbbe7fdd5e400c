global using RaftTorture.Checking.Core;
global using RaftTorture.Checking.Histories;
global using RaftTorture.Checking.Results;
global using RaftTorture.Checking.Search;
