using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands about the users of the VPN services, over the small world of <see cref="CommandGenerator"/>.</summary>
internal static class UserCommandGenerator
{
    private static readonly Gen<string> Name = Gen.Elements("anna", "Anna", "Анна", " anna", "", "two\nlines", "bob");

    /// <summary>Users that are added, changed and removed, and come and go.</summary>
    public static Gen<Command> Users() =>
        Gen.OneOf(Save(), Save(), Patch(), Change(), Import(), Renew(), RenewMany(), Remove(), Report(), Traffic(), Correct(),
            Rename(), Fetch(), HardwareIds(), Plans());

    private static Gen<Command> Plans() =>
        from name in Name
        from plan in Gen.Elements("monthly", "Monthly", "")
        from term in Gen.Elements(0L, 1_000, -1, long.MaxValue)
        from day in Gen.Elements(0U, 1U, 32U)
        from flag in Gen.Elements(false, true)
        from user in Gen.Choose(1, 3)
        let record = new PlanRecord { Name = plan, TermMs = term, QuotaBytes = day, ResetDayOfMonth = day, IsOnHold = day == 1 }
        let patch = new PatchUser { Name = name }
        from command in Gen.Elements(
            new Command { SavePlan = new SavePlan { Plan = record, IsNew = flag } },
            new Command { RemovePlan = new RemovePlan { Name = plan } },
            new Command { ChangeUsers = new ChangeUsers { Patch = patch, Purchase = Purchase.Renewal, Plan = plan } },
            new Command { ChangeUsers = new ChangeUsers { Patch = patch, Purchase = Purchase.Renewal, Repeats = true } },
            new Command { ChangeUsers = new ChangeUsers { Patch = patch, Plan = plan, LimitBytes = (ulong)term } },
            new Command { UndoPurchase = new UndoPurchase { User = (ulong)user, Purchase = FleetBuilder.Time + day } })
        select command;

    private static Gen<Command> HardwareIds() =>
        from user in Gen.Choose(1, 3)
        from hash in Gen.Elements(0UL, 1UL, 2UL, ulong.MaxValue)
        from model in Name
        from mode in Gen.Choose(0, 3)
        let device = hash == 0 ? null : new HardwareIdRecord { Hash = hash, Model = model }
        let fetch = new HardwareIdFetch { User = (ulong)user, Device = device, IsNew = mode > 0 }
        from command in Gen.Elements(
            new Command { SetHardwareIdMode = new SetHardwareIdMode { Mode = (HardwareIdMode)mode } },
            new Command { ReportHardwareIds = new ReportHardwareIds { Fetches = { fetch, fetch } } },
            new Command { RemoveHardwareIds = new RemoveHardwareIds { User = (ulong)user, Hash = hash } })
        select command;

    private static Gen<Command> Rename() =>
        from user in Gen.Choose(1, 3)
        from name in Name
        select new Command { RenameUser = new RenameUser { User = (ulong)user, NewName = name } };

    private static Gen<Command> Fetch() =>
        from user in Gen.Choose(1, 3)
        from time in Gen.Elements(-1L, 5L, 6L, long.MaxValue)
        from app in Name
        let fetch = new UserFetch { User = (ulong)user, TimeUnixMs = time, App = app }
        select new Command { ReportFetches = new ReportFetches { Fetches = { fetch } } };

    private static Gen<Command> Correct() => Gen.Constant(new Command { CorrectTimes = new CorrectTimes() });

    private static Gen<Command> Import() =>
        from save in Save()
        from version in Gen.Elements(0UL, 0UL, 1UL)
        from seen in Gen.Elements(0L, 5L, -1L)
        let user = new ImportedUser { User = save.SaveUsers.Users[0], Version = version, SeenUnixMs = seen, Baseline = new() { Key = (ulong)seen, Settings = { 2 } } }
        from settings in Gen.Elements("", "none", "xtls-rprx-vision,aes-128-gcm", "unknown")
        let import = new ImportUsers { Users = { new ImportedUser(user) { User = new UserRecord(user.User) { LinkSettings = settings } } } }
        from command in Gen.Elements(new Command { ImportUsers = import }, new Command { ImportUsersWithLinkSettings = import })
        select command;

    private static Gen<Command> Remove() => Name.Select(name => new Command { RemoveUsers = new RemoveUsers { Names = { name } } });

    private static Gen<Command> Save() =>
        from name in Name
        from number in Gen.Choose(1, 4)
        from devices in Gen.Choose(0, 2)
        from groups in Gen.Elements("", "", "a,b", "b,a")
        from hold in Gen.Elements(0L, 0L, 1_000L, -1L)
        select new Command
        {
            SaveUsers = new SaveUsers
            {
                AreNew = number == 4,
                Users =
                {
                    new UserRecord
                    {
                        Name = name, Id = number == 3 ? "x" : $"00000000-0000-4000-8000-00000000000{number}", ExpiresUnixMs = number == 2 ? 1_900_000_000_000L : 0, Note = name,
                        Devices = (uint)devices, QuotaBytes = (ulong)number * 10, ResetDays = (uint)devices, Groups = groups, HoldMs = hold,
                    },
                },
            },
        };

    private static Gen<Command> Patch() =>
        from name in Name
        from hold in Gen.Elements(0L, 1_000, -1)
        from quota in Gen.Elements(0UL, 10UL)
        from id in Gen.Elements("", "x", "00000000-0000-4000-8000-000000000001", "00000000-0000-4000-8000-000000000009")
        from days in Gen.Elements(0U, 3U, uint.MaxValue)
        select new Command
        {
            PatchUser = new PatchUser { Name = name, HoldMs = hold, QuotaBytes = quota, NewId = id, GraceDays = days },
        };

    private static Gen<Command> Change() =>
        from name in Name
        from step in Gen.Elements(0UL, 1UL, ulong.MaxValue)
        from ms in Gen.Elements(0L, 1_000, 1_000, -1_000, long.MinValue, long.MaxValue)
        from day in Gen.Elements(0U, 1U, 31U, 32U)
        from password in Gen.Elements("", "", "secret")
        from removes in Gen.Elements(false, false, true)
        from purchase in Gen.Elements(Purchase.Unspecified, Purchase.Unspecified, Purchase.Renewal, Purchase.TopUp, (Purchase)9)
        select new Command
        {
            ChangeUsers = new ChangeUsers
            {
                Selection = step == 0 ? null : new UserSelection { Steps = { 1UL, step, 0UL } },
                Patch = name.Length == 0 ? null : new PatchUser { Name = name },
                AddMs = ms,
                AddBytes = step,
                Purchase = purchase,
                ResetDayOfMonth = day,
                TrojanPassword = password,
                Credentials = { new CredentialRecord { Protocol = day == 1 ? "unknown" : "hysteria", Value = password } },
                Removes = removes,
            },
        };

    private static Gen<Command> Renew() =>
        from name in Name
        from id in Gen.Elements("", "00000000-0000-4000-8000-000000000001", "00000000-0000-4000-8000-000000000009")
        from token in Gen.Elements("x", "00000000-0000-4000-8000-000000000009", "00000000-0000-4000-8000-00000000000a")
        from days in Gen.Elements(0U, 3U, uint.MaxValue)
        select new Command { RenewUser = new RenewUser { Name = name, NewId = id, NewToken = token, GraceDays = days } };

    private static Gen<Command> RenewMany() =>
        from length in Gen.Elements(0, 32, 32)
        from step in Gen.Elements(0UL, 1UL, ulong.MaxValue)
        from days in Gen.Elements(0U, 3U, uint.MaxValue)
        let selection = step == 0 ? null : new UserSelection { Steps = { 1UL, step, 0UL } }
        select new Command { RenewUsers = new() { Selection = selection, Seed = ByteString.CopyFrom(new byte[length]), GraceDays = days } };

    private static Gen<Command> Traffic() =>
        from epoch in Gen.Choose(1, 2)
        from number in Gen.Choose(1, 3)
        from user in Gen.Choose(1, 3)
        from hour in Gen.Elements(1_900_000_000_000 / 3_600_000, 0, uint.MaxValue)
        select new Command
        {
            ReportTraffic = new ReportTraffic
            {
                Epoch = (ulong)epoch, Number = (ulong)number, Parts = { new TrafficPart { Hour = (uint)hour, Up = 7, Down = 9, Users = { (ulong)user }, UsersUp = { 7 }, UsersDown = { 9 } } },
            },
        };

    private static Gen<Command> Report() =>
        from user in Gen.Choose(1, 3)
        from device in Gen.Choose(0, 3)
        from isFirst in Gen.Elements(false, false, true)
        select new Command
        {
            ReportDevices = new ReportDevices { IsFirst = isFirst, Users = { new UserDevices { User = (ulong)user, Devices = { Enumerable.Range(1, device).Select(one => (uint)one) } } } },
        };
}
