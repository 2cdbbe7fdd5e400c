global using System.Collections.Immutable;
global using RaftTorture.Scenarios.Plans;
global using RaftTorture.Scenarios.Workloads;
