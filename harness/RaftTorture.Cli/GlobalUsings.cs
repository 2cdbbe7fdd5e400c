global using System.CommandLine;
global using RaftTorture.Checking.Checkers;
global using RaftTorture.Cli.Help;
global using RaftTorture.Running.Files;
global using RaftTorture.Scenarios.Plans;
