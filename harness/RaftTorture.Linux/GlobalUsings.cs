global using System.Collections.Immutable;
global using System.Diagnostics;
global using RaftTorture.Linux.Cleanup;
