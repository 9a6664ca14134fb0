import{c as o,d as r,e as m,f as p}from"./part-EMH4VYO6.js";import"./part-KNYTQJ7Q.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
