<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>1.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>e2e</artifactId>
  <description>End-to-end tests with third-party clients against Kvorum on lab hosts.</description>

  <dependencyManagement>
    <dependencies>
      <!-- This artifact is not published in the version of the other Jackson artifacts. -->
      <dependency>
        <groupId>tools.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-xml</artifactId>
        <version>3.2.2</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.kvorum</groupId>
      <artifactId>apimachinery</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kvorum</groupId>
      <artifactId>pki</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Reads the annotations of nodes. Its HTTP libraries must not replace those of the clients under test. -->
    <dependency>
      <groupId>io.kvorum</groupId>
      <artifactId>client</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- An S3 server for lab hosts. It runs in a separate process. -->
    <dependency>
      <groupId>org.gaul</groupId>
      <artifactId>s3proxy</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Common clients, each with its default settings. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-jdk</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-okhttp</artifactId>
      <version>8.0.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-vertx-5</artifactId>
      <version>8.0.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kubernetes</groupId>
      <artifactId>client-java</artifactId>
      <version>27.0.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kubernetes</groupId>
      <artifactId>client-java-extended</artifactId>
      <version>27.0.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <includes>
            <include>${e2e.classes}</include>
          </includes>
          <groups>${e2e.groups}</groups>
          <excludedGroups>${e2e.excluded}</excludedGroups>
          <redirectTestOutputToFile>${e2e.quiet}</redirectTestOutputToFile>
          <environmentVariables>
            <KVORUM_JVM_OPTIONS>${e2e.jvm}</KVORUM_JVM_OPTIONS>
            <KVORUM_RELEASE_LEVEL>1</KVORUM_RELEASE_LEVEL>
          </environmentVariables>
          <properties>
            <!-- Run a few suites at a time, each on its own hosts, because suites mostly wait. The default pool would start
                 another suite whenever one waits. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
              junit.jupiter.execution.parallel.config.executor-service = WORKER_THREAD_POOL
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = ${e2e.suites}
              junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
              junit.jupiter.execution.timeout.default = ${test.limit}
              junit.jupiter.execution.timeout.threaddump.enabled = true
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <properties>
    <!-- Unlike -Dtest, which overrides it, this selects among the classes of this module only. -->
    <e2e.classes>**/*Test</e2e.classes>
    <e2e.groups/>
    <!-- The long suites: ./dev test runs them. -->
    <e2e.excluded>backup | damage | disks | ha | isolation | languages | logs | pages | power | programs | runbook | settings | shapes | thorough | traefik | unattended | volumes</e2e.excluded>
    <e2e.quiet>true</e2e.quiet>
    <!-- Test servers run for minutes and are not benchmarked. C2 would take half of their CPU time. -->
    <e2e.jvm>-XX:TieredStopAtLevel=1</e2e.jvm>
    <e2e.suites>3</e2e.suites>
    <test.limit>20 m</test.limit>
  </properties>

  <profiles>
    <profile>
      <!-- Builds the distribution that the hosts run. -Ddistribution.built skips that. -->
      <id>distribution-first</id>
      <activation>
        <property>
          <name>!distribution.built</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.kvorum</groupId>
          <artifactId>dist</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
