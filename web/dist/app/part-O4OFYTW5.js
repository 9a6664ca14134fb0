import{c as o,d as r,e as m,f as p}from"./part-BU6LE2FF.js";import"./part-Z2E3CB6L.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
