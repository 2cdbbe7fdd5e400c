global using System.Collections.Immutable;
global using RaftTorture.Checking.Checkers;
global using RaftTorture.Scenarios.Faults;
global using RaftTorture.Scenarios.Plans;
global using RaftTorture.Scenarios.Workloads;
