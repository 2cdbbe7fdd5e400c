global using System.Collections.Immutable;
global using RaftTorture.Checking.Checkers;
global using RaftTorture.Checking.Histories;
global using RaftTorture.Scenarios.Generators;
global using RaftTorture.Scenarios.Plans;
