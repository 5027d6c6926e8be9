<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Muster controller</short>
  <description>Reports, replication, API and console</description>
  <port protocol="tcp" port="4222"/>
  <port protocol="tcp" port="6222"/>
  <port protocol="tcp" port="7410"/>
  <port protocol="tcp" port="7411"/>
</service>
