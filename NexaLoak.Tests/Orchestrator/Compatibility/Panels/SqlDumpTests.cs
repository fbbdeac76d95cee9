using System.Text;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Compatibility.Panels.PanelSamples;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

/// <summary>SQL dumps, in the forms that the dump programs write.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class SqlDumpTests
{
    private const string MySql = """
        /*M!999999\- enable the sandbox mode */
        -- MariaDB dump 10.19
        /*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
        USE `shop`;
        CREATE TABLE `users` (`id` int(11) NOT NULL) ENGINE=InnoDB;
        INSERT INTO `users` VALUES (1);
        USE `marzban`;
        CREATE TABLE `hosts` (`remark` text) ENGINE=InnoDB;
        INSERT INTO `hosts` VALUES ('\'; INSERT INTO users VALUES (9);');
        CREATE TABLE `proxies` (
          `id` int(11) NOT NULL AUTO_INCREMENT,
          `user_id` int(11) DEFAULT NULL,
          `type` enum('VMess','VLESS','Trojan') NOT NULL,
          `settings` longtext NOT NULL CHECK (json_valid(`settings`)),
          PRIMARY KEY (`id`),
          KEY `user_id` (`user_id`)
        ) ENGINE=InnoDB;
        INSERT INTO `proxies` VALUES
        (1,1,'Trojan','{\"password\": \"p\"}'),
        (2,2,'Trojan',0x7B2270617373776F7264223A2271227D);
        CREATE TABLE `users` (`id` int, `username` varchar(34), `note` text, `data_limit` bigint, `created_at` datetime) ENGINE=InnoDB;
        INSERT INTO `users` VALUES (1,'Анна','it\'s (a);\nb\\',50,'2026-01-01 00:00:00'),(2,_utf8mb4'ben',NULL,-1,NULL);
        DELIMITER ;;
        CREATE PROCEDURE p() BEGIN SELECT 1; INSERT INTO users VALUES (3,'procedure',NULL,NULL,NULL); END ;;
        DELIMITER ;
        /*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
        """;

    private const string PostgreSql = """
        --
        -- PostgreSQL database dump
        --
        \restrict key
        SET standard_conforming_strings = on;
        CREATE FUNCTION public.f() RETURNS void AS $_$ BEGIN PERFORM $1; INSERT INTO users VALUES ('); END $_$;
        CREATE TABLE public.jwt (id integer NOT NULL, secret_key character varying(64));
        CREATE TABLE public.users (
            id integer NOT NULL,
            username character varying(128),
            key text,
            note text DEFAULT 'a, b'::text,
            data_limit numeric(20,0),
            created_at timestamp with time zone,
            proxy_settings json
        );
        COPY public.hosts (remark) FROM stdin;
        it's; INSERT INTO users
        \.
        COPY public.users (username, id, note, data_limit, created_at, proxy_settings) FROM stdin;
        Анна→1→it's (a);\nb\\→50→2026-01-01 03:30:00+03:30→{"trojan": {"password": "p"}}
        \.
        INSERT INTO public.users VALUES (2, 'ben', E'\'', NULL, NULL, '2026-01-01 00:00:00.5+00', '{"trojan": {"password": "q"}}');
        -- PostgreSQL database dump complete
        """;

    private const string Sqlite = """
        PRAGMA foreign_keys=OFF;
        BEGIN TRANSACTION;
        CREATE TABLE `proxies` (`id` integer,`user_id` integer,`type` text,`settings` text,CONSTRAINT `u` UNIQUE (`id`));
        INSERT INTO "proxies" VALUES(1,1,'Trojan',unistr('{\u000a"password": "p"}'));
        INSERT INTO proxies VALUES(2,2,'Trojan',X'7B2270617373776F7264223A2271227D');
        CREATE TABLE IF NOT EXISTS "users" (id INTEGER, username TEXT, note TEXT, data_limit BIGINT, created_at DATETIME);
        INSERT INTO users VALUES(1,'Анна',replace('it''s (a);\012b\','\012',char(10)),5.0e+1,'2026-01-01 00:00:00.000000');
        INSERT INTO users VALUES(2,'ben',NULL,NULL,NULL);
        CREATE TRIGGER t AFTER INSERT ON users BEGIN SELECT 1; INSERT INTO users VALUES (new.id); END;
        COMMIT;
        """;

    private static readonly Dictionary<string, string> Dumps = new()
    {
        ["mysql"] = MySql,
        ["postgresql"] = PostgreSql.Replace('→', '\t'),
        ["sqlite"] = Sqlite,
    };

    [Test]
    public void Every_dialect_gives_the_same_users([Values("mysql", "postgresql", "sqlite")] string dialect)
    {
        string dump = Dumps[dialect];
        foreach (
            byte[] content in (byte[][])
                [Utf8(dump), Gzip(Utf8(dump)), Encoding.Unicode.GetBytes($"\uFEFF{dump.ReplaceLineEndings("\r\n")}")]
        )
        {
            var users = Read(content);
            UserRecord anna = users["Анна"].Record;

            Assert.That(users.Keys, Is.EqualTo(["Анна", "ben"]));
            Assert.That(users.Values.Select(user => user.Error), Is.All.Null);
            Assert.That((anna.Note, anna.QuotaBytes, anna.AddedUnixMs, anna.TrojanPassword), Is.EqualTo((@"it's (a); b\", 50UL, Now, "p")));
            Assert.That(users["ben"].Record.TrojanPassword, Is.EqualTo("q"));
        }
    }

    [Test]
    public void A_dump_that_is_cut_off_anywhere_is_refused([Values("mysql", "postgresql", "sqlite")] string dialect)
    {
        string dump = Dumps[dialect];
        for (int length = dump.IndexOf("Анна", StringComparison.Ordinal); length < dump.Length - 1; length += 13)
        {
            Assert.That(Refusal(dump[..length]), Does.Contain("Copy it again").Or.Contain("plain values"));
        }

        Assert.That(Refusal(dump[..dump.LastIndexOf('\n')]), Does.Contain("cut off"));
    }

    [Test]
    public void No_statement_is_executed()
    {
        using var folder = new TempDirectory();
        string statements = $"""

            ATTACH DATABASE '{folder.Path}/attached' AS other;
            CREATE TABLE other.written (x);
            VACUUM INTO '{folder.Path}/copy';
            DELETE FROM users;
            CREATE TABLE jwt ("x] TEXT); DROP TABLE users; --" TEXT);
            """;

        Assert.That(Read(MarzbanDump("anna") + statements).Keys, Is.EqualTo(["anna"]));
        Assert.That(Directory.GetFiles(folder.Path), Is.Empty);
    }

    [TestCase("INSERT INTO users VALUES (2, hex(zeroblob(9)));", "runs no SQL")]
    [TestCase("INSERT INTO users SELECT * FROM users;", "runs no SQL")]
    [TestCase("INSERT INTO users VALUES (2, replace('aa', 'a', 'aaaa'));", "runs no SQL")]
    [TestCase("INSERT INTO users VALUES (2, - - - - - - - 1);", "runs no SQL")]
    [TestCase("INSERT INTO users VALUES (2);", "does not fit")]
    [TestCase("INSERT INTO jwt VALUES (1);", "no CREATE TABLE")]
    public void A_row_that_is_not_plain_data_is_refused_with_its_line(string statement, string cause) =>
        Assert.That(Refusal($"{MarzbanDump("anna")}\n{statement}"), Does.Contain("Line 8").And.Contain(cause));

    [Test]
    public void Two_panels_in_one_dump_are_named() =>
        Assert.That(Refusal($"USE old;\n{MarzbanDump("anna")}\nUSE new;\n{MarzbanDump("ben")}"), Does.Contain("old, new"));
}
