import{c as o,d as r,e as m,f as p}from"./part-R2HYZTR2.js";import"./part-B53DSQOY.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
