global using System.Text.Json.Serialization;
global using RaftTorture.Checking.Checkers;
global using RaftTorture.Lockstep;
global using RaftTorture.Lockstep.Fuzz;
global using RaftTorture.Scenarios.Plans;
