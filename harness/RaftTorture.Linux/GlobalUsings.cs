global using System.Collections.Immutable;
global using System.Diagnostics;
global using System.Globalization;
global using System.Net.Sockets;
global using System.Runtime.InteropServices;
global using Microsoft.Win32.SafeHandles;
global using RaftTorture.Linux.Cleanup;
