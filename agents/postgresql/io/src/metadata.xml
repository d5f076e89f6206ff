<?xml version="1.0"?>
<resource-agent name="postgresql">
  <version>1.1</version>
  <shortdesc lang="en">replicated PostgreSQL 15 to 18</shortdesc>
  <longdesc lang="en">Runs a primary with synchronous standbys. See docs/postgresql.md.</longdesc>
  <parameters>
    <parameter name="datadir" required="1" unique-group="directory">
      <longdesc lang="en">Data directory. If it is missing or empty, the agent creates it.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="password" required="1">
      <longdesc lang="en">Password of the role `paceline`, which the agent creates for the replication.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="without_standby">
      <longdesc lang="en">Whether writes wait while no standby replicates, or continue with a single copy. Required for fewer than three instances.</longdesc>
      <content type="select" default="wait"><option value="wait"/><option value="continue"/></content>
    </parameter>
    <parameter name="bindir">
      <longdesc lang="en">Directory of PostgreSQL's programs. By default, that of the installed package.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="confdir">
      <longdesc lang="en">Directory of postgresql.conf, if it is not the data directory.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="port">
      <longdesc lang="en">TCP port of the server.</longdesc>
      <content type="integer" default="5432"/>
    </parameter>
    <parameter name="user">
      <longdesc lang="en">User of the host that owns the data. It must be able to log in as a superuser without a password.</longdesc>
      <content type="string" default="postgres"/>
    </parameter>
    <parameter name="ca_file">
      <longdesc lang="en">Certificates of authorities. If set, the certificate of each instance must be signed by one, for the first address of its node.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="may_differ" reloadable="1">
      <longdesc lang="en">Names of settings, or pg_hba.conf, in which the hosts differ on purpose; separated by spaces.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="settings" reloadable="1">
      <longdesc lang="en">Lines of postgresql.conf that need no restart. The option `settings` of the resource sets this.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="startup_settings">
      <longdesc lang="en">Lines of postgresql.conf that need a restart. The option `settings` of the resource sets this.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="hba" reloadable="1">
      <longdesc lang="en">Lines of pg_hba.conf. The option `hba` of the resource sets this.</longdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="30s"/>
    <action name="stop" timeout="120s"/>
    <action name="promote" timeout="600s"/>
    <action name="demote" timeout="120s"/>
    <action name="monitor" timeout="20s" interval="1s" role="Promoted"/>
    <action name="monitor" timeout="20s" interval="2s" role="Unpromoted"/>
    <action name="reload-agent" timeout="30s"/>
    <action name="validate-all" timeout="15s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
