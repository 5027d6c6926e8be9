<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Muster agent</short>
  <description>Calls from Muster's controllers</description>
  <port protocol="tcp" port="7420"/>
</service>
