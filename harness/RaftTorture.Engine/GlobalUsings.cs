global using RaftTorture.Campaigns;
global using RaftTorture.Checking.Checkers;
global using RaftTorture.Engine.Artifacts;
global using RaftTorture.Lockstep;
global using RaftTorture.Running.Files;
global using RaftTorture.Scenarios.Faults;
global using RaftTorture.Scenarios.Plans;
global using RaftTorture.Systems;
