<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>paceline</short>
  <description>High-availability cluster manager. UDP is for messages between nodes, TCP for new nodes that join the cluster. If the cluster file sets another port, change both here. The ports from 17700 are for volumes.</description>
  <port protocol="udp" port="5405"/>
  <port protocol="tcp" port="5405"/>
  <port protocol="udp" port="17700-17763"/>
  <port protocol="tcp" port="17700-17763"/>
</service>
