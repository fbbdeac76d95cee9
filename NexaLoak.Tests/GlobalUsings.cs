global using NexaLoak.Tests.Support;
