global using System.Text;
global using RaftTorture.Checking.Checkers;
global using RaftTorture.Reporting.Markup;
global using RaftTorture.Reporting.Summaries;
global using RaftTorture.Reporting.Violations;
global using RaftTorture.Scenarios.Faults;
global using RaftTorture.Scenarios.Plans;
