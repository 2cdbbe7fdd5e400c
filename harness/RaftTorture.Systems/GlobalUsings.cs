global using System.Collections.Immutable;
global using System.Text.RegularExpressions;
global using RaftTorture.Checking.Histories;
global using RaftTorture.Running.Clusters;
global using RaftTorture.Scenarios.Plans;
global using RaftTorture.Scenarios.Workloads;
global using RaftTorture.Systems.Http;
