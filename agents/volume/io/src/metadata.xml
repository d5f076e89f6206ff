<?xml version="1.0"?>
<resource-agent name="volume">
  <version>1.1</version>
  <shortdesc lang="en">Directory with copies on two nodes</shortdesc>
  <longdesc lang="en">Runs a replicated volume on DRBD. The table [volumes.NAME] of the cluster file sets all parameters.</longdesc>
  <parameters>
    <parameter name="name" required="1">
      <longdesc lang="en">Name of the volume.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="mount" required="1">
      <longdesc lang="en">Directory at which it is mounted.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="size" required="1" reloadable="1">
      <longdesc lang="en">Space of each copy.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="pool" reloadable="1">
      <longdesc lang="en">Volume group for new copies.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="encrypted">
      <longdesc lang="en">Whether WireGuard encrypts the traffic.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="link" reloadable="1">
      <longdesc lang="en">Position of the address of each node.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="replace_after" reloadable="1">
      <longdesc lang="en">Time after which a missing copy is replaced.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="compare_every" reloadable="1">
      <longdesc lang="en">Interval between comparisons of the copies.</longdesc>
      <content type="string"/>
    </parameter>
    <parameter name="leader" reloadable="1">
      <longdesc lang="en">Volume whose nodes this one follows.</longdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="120s"/>
    <action name="stop" timeout="180s"/>
    <action name="promote" timeout="600s"/>
    <action name="demote" timeout="180s"/>
    <action name="monitor" timeout="60s" interval="10s" role="Promoted"/>
    <action name="monitor" timeout="60s" interval="20s" role="Unpromoted"/>
    <action name="reload-agent" timeout="60s"/>
    <action name="validate-all" timeout="15s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
