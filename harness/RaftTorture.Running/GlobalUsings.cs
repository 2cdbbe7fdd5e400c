global using System.Collections.Immutable;
global using System.Diagnostics;
global using RaftTorture.Checking.Checkers;
global using RaftTorture.Checking.Histories;
global using RaftTorture.Running.Clusters;
global using RaftTorture.Scenarios.Faults;
global using RaftTorture.Scenarios.Plans;
global using RaftTorture.Scenarios.Workloads;
